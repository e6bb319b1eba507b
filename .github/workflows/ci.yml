# Runs all tests on each push, and once a week, so that a change in a base image or a system package shows up
# even when nobody has touched Samtal.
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
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ matrix.part == 'required' && 90 || 180 }}
    strategy:
      fail-fast: false
      matrix:
        # The oldest and the newest supported version.
        python: ["3.11", "3.14"]
        # `extended` runs the tests that do not fit in the time limit of `required`.
        part: [required, extended]
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - id: python
        uses: actions/setup-python@v6
        with:
          python-version: ${{ matrix.python }}
      # Installing the servers and injecting faults needs root. SUDO_USER is unset, or scripts/servers-install would skip the npm packages.
      - run: sudo env --unset=SUDO_USER "PATH=$PATH" "PYTHON=$PYTHON" CI=true .ci/run ${{ matrix.part }}
        env:
          PYTHON: ${{ steps.python.outputs.python-path }}
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v4
        with:
          name: junit-${{ matrix.part }}-${{ matrix.python }}
          path: build/junit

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
