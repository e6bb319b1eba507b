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
nav:
  - Samtal: index.md
  - glossary.md
  - browsers.md
  - Members:
      - members.md
      - sv/medlemmar.md
  - Officers:
      - officers.md
      - sv/funktionarer.md
      - year.md
      - sv/aret.md
      - first-day.md
      - rules.md
      - goals.md
      - screens.md
  - make-it-yours.md
  - data-protection.md
  - Operators:
      - operating/index.md
      - operating/install.md
      - operating/configure.md
      - operating/mail.md
      - operating/import.md
      - operating/upgrade.md
      - operating/monitor.md
      - operating/runbook.md
      - operating/back-up.md
      - security.md
  - Callers:
      - tutorial.md
      - calling.md
      - exports.md
  - Subscribers:
      - subscribing.md
      - events.md
  - Contributors:
      - architecture.md
      - contributing/layout.md
      - contributing/tests.md
      - contributing/add-a-route.md
      - contributing/add-an-event.md
      - contributing/add-a-counter-and-a-goal.md
      - contributing/add-a-screen.md
      - contributing/add-a-message.md
      - contributing/add-a-request-field.md
      - contributing/add-a-member-field.md
      - contributing/add-a-service.md
      - contributing/nameko.md
      - contributing/make-a-release.md
      - performance.md
      - style.md
validation:
  nav: {omitted_files: ignore}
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
