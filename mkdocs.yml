# The documentation as a site: make docs. Nothing of it comes from another host.
site_name: Samtal
site_description: Members, conversations and training of a political party, as live goals
docs_dir: docs
site_dir: build/site
strict: true
use_directory_urls: false
theme:
  name: material
  font: false
  features: [content.code.copy, navigation.sections, navigation.top, toc.follow]
  palette:
    - {media: "(prefers-color-scheme: light)", scheme: default, primary: red}
    - {media: "(prefers-color-scheme: dark)", scheme: slate, primary: red}
# The first level is the reader, and the second is the reader's need.
nav:
  - Start: index.md
  - reform-programme.md
  - glossary.md
  - Officers:
      - Tutorial:
          - first-day.md
      - How-to guides:
          - officers.md
          - officers/welcome.md
          - officers/activities.md
          - officers/canvass.md
          - officers/public-pages.md
          - officers/mailings.md
          - officers/consultations.md
          - officers/courses.md
          - officers/fees.md
          - officers/register.md
          - officers/board.md
          - officers/goals.md
          - officers/head-office.md
          - year.md
      - På svenska:
          - sv/funktionarer.md
          - sv/funktionarer/valkomna.md
          - sv/funktionarer/moten.md
          - sv/funktionarer/dorrknackning.md
          - sv/funktionarer/offentliga-sidor.md
          - sv/funktionarer/utskick.md
          - sv/funktionarer/radslag.md
          - sv/funktionarer/kurser.md
          - sv/funktionarer/avgifter.md
          - sv/funktionarer/registret.md
          - sv/funktionarer/styrelsen.md
          - sv/funktionarer/mal.md
          - sv/funktionarer/partikansliet.md
          - sv/aret.md
      - Reference:
          - Rules and limits:
              - rules/index.md
              - rules/signing-in.md
              - rules/roles.md
              - rules/units.md
              - rules/public-pages.md
              - rules/joining.md
              - rules/welcome.md
              - rules/register.md
              - rules/activities.md
              - rules/door-knocking.md
              - rules/consultations.md
              - rules/training.md
              - rules/mail.md
              - rules/texts.md
              - rules/targets.md
              - rules/to-do-list.md
              - rules/daily-limits.md
              - rules/sizes.md
              - rules/personal-data.md
          - goals.md
          - unencrypted-text.md
      - Explanation:
          - data-protection.md
  - Members:
      - How-to guides:
          - members.md
      - På svenska:
          - sv/medlemmar.md
      - Reference:
          - browsers.md
  - Operators:
      - operating/index.md
      - Tutorials:
          - operating/install.md
          - operating/pilot.md
          - make-it-yours.md
      - How-to guides:
          - operating/mail.md
          - operating/import.md
          - operating/monitor.md
          - operating/back-up.md
          - operating/kubernetes.md
          - operating/rented-servers.md
          - operating/failover.md
          - operating/upgrade.md
          - operating/one-service.md
          - operating/runbook.md
      - Reference:
          - operating/configure.md
          - operating/log-events.md
          - compatibility.md
      - Explanation:
          - security.md
          - performance.md
  - Integrators:
      - Tutorial:
          - tutorial.md
          - compose-demo.md
      - How-to guides:
          - calling.md
          - testing-your-system.md
          - subscribing.md
          - keep-a-copy.md
          - warehouse.md
          - exports.md
      - Reference:
          - integrating.md
          - events.md
# The contributors' pages are built too. The start page links to their own index.
not_in_nav: /contributing/
validation:
  nav: {omitted_files: warn}
  links: {anchors: warn}
plugins: [search]
hooks: [scripts/site.py]
extra_javascript: [mermaid.js]
markdown_extensions:
  - tables
  - toc: {permalink: true, slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}}
  - pymdownx.highlight
  - pymdownx.superfences:
      custom_fences:
        - {name: mermaid, class: mermaid, format: !!python/name:pymdownx.superfences.fence_code_format }
