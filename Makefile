MAKEFLAGS += --no-print-directory
# Limits a test target to these folders. A file or a test that is named here runs whatever its kind.
TESTS ?=
PYTEST_ARGS ?=
CHAOS_ARGS ?=
# Cleared, so that the hundreds of processes that the tests start reuse bytecode.
export PYTHONDONTWRITEBYTECODE =

.PHONY: help setup run test test-slow test-servers test-browser test-containers test-all coverage
.PHONY: kubernetes chaos collisions lost-machine check format bench bench-full-size docs pictures record-format audit lock clean
.DEFAULT_GOAL := help

##@ Every day

run: ## start all services in one process, and fill in the demo
	@scripts/setup run
	@.venv/bin/samtal demo

# These tests are CPU-bound, so more workers than processors would only repeat the test collection.
test: setup ## run the quick tests; TESTS=tests/training runs that folder's quick and slow tests
	@scripts/run-tests --kind quick $(if $(TESTS),--kind slow) --numprocesses logical --maxprocesses 4 $(TESTS) $(PYTEST_ARGS)

# The steps of check, slowest first, so that the short ones fill the gaps. Each also runs alone: make check-types.
CHECKS = check-web check-types check-generated check-release check-imports check-web-unit check-swedish check-documents \
	check-migrations check-dependencies check-format check-lint
.PHONY: $(CHECKS) node-packages
# One step per processor. GNU make before 4.0 would mix the steps' output, so it runs them one after another.
IN_PARALLEL = $(if $(filter output-sync,$(.FEATURES)),--output-sync=target --jobs=$(shell getconf _NPROCESSORS_ONLN))

# Every step runs even if another fails, so that one call shows everything that is wrong.
check: setup ## check code, web pages, documents and published names; check-types, check-web, ... run one step
	@$(MAKE) --keep-going $(IN_PARALLEL) $(CHECKS)

format: setup ## format the code and apply lint fixes
	@.venv/bin/ruff check --quiet --fix . || true
	@.venv/bin/ruff format --quiet .
	@.venv/bin/python scripts/check-web --format

##@ More tests

test-slow: setup ## run the slow tests that need only Python
	@scripts/run-tests --kind slow $(TESTS) $(PYTEST_ARGS)

test-servers: setup ## run the tests that need PostgreSQL, RabbitMQ or another program
	@scripts/servers-install servers
	@scripts/run-tests --kind servers $(TESTS) $(PYTEST_ARGS)

test-browser: setup ## run the tests that need a browser
	@scripts/servers-install browser
	@scripts/run-tests --kind browser $(TESTS) $(PYTEST_ARGS)

test-containers: setup ## run the tests that need Docker
	@scripts/servers-install
	@tests/containers/images/provide
	@scripts/run-tests --numprocesses 0 --kind containers $(or $(TESTS),tests/containers) $(PYTEST_ARGS)

# The container tests run separately, because they need a single pytest process and the real clock, and Docker's network changes abort Chromium's requests.
test-all: setup ## run the tests of all kinds, with more generated examples
	@scripts/servers-install
	@failed=0; \
	$(if $(TESTS),,$(MAKE) test-containers || failed=1;) \
	servers=$$(scripts/current-servers) || failed=1; \
	SERVERS=$$servers EXAMPLES=more scripts/run-tests --kind quick --kind slow --kind servers --kind browser $(TESTS) $(PYTEST_ARGS) || failed=1; \
	exit $$failed

coverage: ## run make test, and report which lines the tests execute in build/coverage
	@$(MAKE) test PYTEST_ARGS="--cov --cov-report term:skip-covered --cov-report html $(PYTEST_ARGS)"

kubernetes: setup ## try the manifests on a real Kubernetes node, as root; not part of test-all
	@tests/containers/images/provide
	@.venv/bin/python -m tests.kubernetes

chaos: setup ## inject faults at random times; CHAOS_ARGS="--seed 1 --only NAME"
	@scripts/servers-install
	@EXAMPLES=all .venv/bin/pytest --quiet -m property_test
	@GENERATED_CASES=10000 .venv/bin/pytest --quiet tests/contract/test_generated.py
	@SERVERS=$${SERVERS-$$(scripts/current-servers)} .venv/bin/python -m tests.chaos $(CHAOS_ARGS)

collisions: setup ## let workers collide on a few records; CHAOS_ARGS="--seed 1 --seeds 20"
	@scripts/servers-install
	@SERVERS=$${SERVERS-$$(scripts/current-servers)} .venv/bin/python -m tests.chaos.collisions $(CHAOS_ARGS)

lost-machine: setup ## lose one of three machines under load, and print the pauses; HOW=kill, freeze or stop
	@scripts/servers-install servers
	@SERVERS=$${SERVERS-$$(scripts/current-servers)} .venv/bin/python -m tests.chaos.lost_machine $(HOW)

##@ Maintenance

setup: ## create .venv with the development dependencies
	@scripts/setup

bench: setup ## run the benchmarks and update the documented figures; 10 to 20 minutes
	@scripts/servers-install
	@NODE_EXTRA_CA_CERTS=$${NODE_EXTRA_CA_CERTS:-/etc/ssl/certs/ca-certificates.crt} .venv/bin/python -m bench

bench-full-size: setup ## time every read and long job with 100,000 members; over an hour
	@scripts/servers-install
	@.venv/bin/python -m bench.full_size

docs: setup ## build the documentation site in build/site
	@scripts/servers-install
	@NO_MKDOCS_2_WARNING=1 .venv/bin/mkdocs build --quiet
	@echo "build/site/index.html"

pictures: setup ## take and compress the documentation's screenshots, while make run is running
	@.venv/bin/python -m tests.web.pictures

# The record comes after the backup, which is the step that may fail.
record-format: setup ## record this commit as the next format: its names, and a backup that later versions must open
	@test -z "$$(git status --porcelain)" || { echo "A format is a commit. Commit or remove your changes first."; exit 1; }
	@.venv/bin/python scripts/release --check
	@.venv/bin/python scripts/check-migrations
	@.venv/bin/pytest --quiet tests/samtal/backup/formats/store.py
	@.venv/bin/python scripts/release
	@.venv/bin/python scripts/generate-documents

audit: setup ## look for known advisories in the locked dependencies; needs the internet
	@scripts/audit

lock: ## upgrade the locked dependencies
	@scripts/lock --upgrade

clean: ## remove .venv, var and caches
	@rm -rf .venv var build .mypy_cache .pytest_cache .ruff_cache .hypothesis .import_linter_cache *.egg-info
	@find . -name __pycache__ -type d -prune -exec rm -rf {} +

# Lists the targets in the order of this file, under its `##@` headings.
help:
	@awk -F ':.*## ' '/^##@ / { printf "%s%s:\n", gap, substr($$0, 5); gap = "\n" } /^[a-z-]+:.*## / { printf "  %-17s%s\n", $$1, $$2 }' $(MAKEFILE_LIST)
	@printf '\nBefore a merge:\n  %-17s%s\n' .ci/run "run the checks and tests that every change must pass; needs root and Docker"

# The steps of check.
$(CHECKS): setup

check-format:
	.venv/bin/ruff format --check --quiet --output-format concise . || { echo "Run: make format"; exit 1; }

check-lint:
	.venv/bin/ruff check --quiet --output-format concise .

check-types:
	.venv/bin/mypy

# The second call lets tests and tools import development packages (DEP004), and not use every runtime package (DEP002).
check-dependencies:
	.venv/bin/deptry infra services samtal
	.venv/bin/deptry tests bench scripts examples --ignore DEP002,DEP004

check-imports:
	.venv/bin/lint-imports --no-cache --no-logo

check-web check-swedish check-documents check-migrations:
	.venv/bin/python scripts/$@

check-web-unit:
	node --test --test-reporter=spec tests/web/unit/*.test.mjs

check-generated:
	.venv/bin/python scripts/generate-documents --check

check-release:
	.venv/bin/python scripts/release --check

check-web check-web-unit: node-packages
node-packages:
	@scripts/servers-install node
