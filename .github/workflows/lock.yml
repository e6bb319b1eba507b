# Upgrades the locked Python packages once a month, and proposes the result in a pull request.
# It needs the repository setting "Allow GitHub Actions to create and approve pull requests".
name: Upgrade the locks

on:
  schedule:
    - cron: "43 3 1 * *"
  workflow_dispatch:

permissions: {}

concurrency:
  group: ${{ github.workflow }}

jobs:
  lock:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      actions: write
      contents: write
      pull-requests: write
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: make lock
      - name: Open a pull request
        env:
          GH_TOKEN: ${{ github.token }}
          # Each run has its own branch, so it never overwrites a fix that was added to an earlier pull request.
          BRANCH: upgrade-locks-${{ github.run_number }}-${{ github.run_attempt }}
        run: |
          if git diff --quiet -- '*.lock'; then
            echo "The locks are up to date."
            exit 0
          fi
          title="Upgrade the locked dependencies"
          git config user.name "github-actions[bot]"
          git config user.email "41898282+github-actions[bot]@users.noreply.github.com"
          git switch --create "$BRANCH"
          git commit --message "$title" -- '*.lock'
          gh auth setup-git
          git push origin "$BRANCH"
          gh pr create --base "$GITHUB_REF_NAME" --head "$BRANCH" --title "$title" \
            --body "This is the result of \`make lock\`. Before merging, check the CI run of this branch under Actions."
          # A pull request that is opened with GITHUB_TOKEN triggers no workflow, so CI is started explicitly.
          gh workflow run ci.yml --ref "$BRANCH"
