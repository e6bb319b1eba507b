# Runs the checks and every kind of test in parallel jobs, including the tests that `.ci/run` leaves out.
# It runs on each push, and once a week, so that a change in a base image or a system package shows up
# even when nobody has touched Samtal.
#
# This workflow has never run, because the project has no hosted repository yet. Its time limits are estimates.
name: CI

on:
  push:
  pull_request:
  workflow_dispatch:
  schedule:
    - cron: "17 4 * * 1"

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  ci:
    name: ${{ matrix.part.name }}, Python ${{ matrix.python }}
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        # The oldest and the newest supported version.
        python: ["3.11", "3.14"]
        part:
          - { name: check, target: check }
          - { name: quick, target: test }
          - { name: slow, target: test-slow }
          # The tests with servers are many and wait a lot, so two jobs share them.
          - { name: servers, target: test-servers, options: "-m 'not extended'" }
          - { name: servers-extended, target: test-servers, options: "-m extended" }
          # The job `webkit` runs the file that this one ignores.
          - { name: browser, target: test-browser, options: --ignore=tests/web/browsers/test_webkit.py }
          - { name: containers, target: test-containers }
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - id: python
        uses: actions/setup-python@v6
        with:
          python-version: ${{ matrix.python }}
      # Installing the servers and injecting faults needs root. SUDO_USER is unset, or scripts/servers-install would skip the npm packages.
      - run: sudo env --unset=SUDO_USER "PATH=$PATH" scripts/servers-install
      - run: sudo env --unset=SUDO_USER "PATH=$PATH" "PYTHON=$PYTHON" CI=true make "$TARGET" "PYTEST_ARGS=$OPTIONS"
        env:
          PYTHON: ${{ steps.python.outputs.python-path }}
          TARGET: ${{ matrix.part.target }}
          OPTIONS: ${{ matrix.part.options }} --junitxml=build/junit/${{ matrix.part.name }}.xml
      - if: ${{ !cancelled() && matrix.part.target != 'check' }}
        uses: actions/upload-artifact@v4
        with:
          name: junit-${{ matrix.part.name }}-${{ matrix.python }}
          path: build/junit

  # Ubuntu has no WPE WebKit, and Debian 12 has the version that is the engine of iOS 16.
  webkit:
    runs-on: ubuntu-24.04
    container: debian:12
    timeout-minutes: 30
    steps:
      - run: |
          apt-get update
          apt-get install --yes --no-install-recommends ca-certificates git make python3
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: make test-browser TESTS=tests/web/browsers/test_webkit.py

  # The README's two commands, on a bare Debian and for a user without sudo.
  two-commands:
    runs-on: ubuntu-24.04
    container: debian:12
    timeout-minutes: 30
    steps:
      - run: |
          apt-get update
          apt-get install --yes --no-install-recommends ca-certificates git make python3
          rm -rf /var/lib/apt/lists/*
          useradd --create-home newcomer
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: |
          chown --recursive newcomer .
          runuser --user newcomer -- .ci/two-commands
