# Runs .ci/run on each push, and once a week, so that a change in a base image or a system package shows up
# even when nobody has touched Samtal.
name: CI

on:
  push:
  pull_request:
  schedule:
    - cron: "17 4 * * 1"

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  ci:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        # The oldest and the newest supported version.
        python: ["3.11", "3.14"]
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - id: python
        uses: actions/setup-python@v6
        with:
          python-version: ${{ matrix.python }}
      # Root installs the servers and injects the faults. Without SUDO_USER, the npm packages are installed too.
      - run: sudo env --unset=SUDO_USER "PATH=$PATH" "PYTHON=$PYTHON" CI=true .ci/run
        env:
          PYTHON: ${{ steps.python.outputs.python-path }}
