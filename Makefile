MAKEFLAGS += --no-print-directory
# The files or folders that test, test-host or containers runs, in place of its own.
TESTS ?=
PYTEST_ARGS ?=
CHAOS_ARGS ?=
MUTANTS_ARGS ?=
# The rules of every service, the README's example, one pass through RabbitMQ and PostgreSQL, and one story in a browser.
SHORT_TESTS = tests/access tests/campaign tests/infra tests/mail tests/membership tests/metrics tests/samtal tests/training \
	tests/scripts tests/deploy/test_readme.py tests/e2e/test_smoke.py \
	tests/web/test_calls.py::test_officer_calls_invites_and_gives_newcomer_a_mentor
# The tests start hundreds of processes: each would compile the project anew where this is set.
export PYTHONDONTWRITEBYTECODE =

.PHONY: help setup run test test-all test-host containers kubernetes mutants chaos check format bench docs pictures release-backup audit lock clean
.DEFAULT_GOAL := help

help: ## list the targets
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "%-16s%s\n", $$1, $$2 }' $(MAKEFILE_LIST)

setup: ## create .venv with the development dependencies
	@scripts/setup

run: ## start all services in one process, and fill in the demo
	@scripts/setup run
	@.venv/bin/samtal demo

test: setup ## run the short tests; TESTS=tests/metrics runs a part of them
	@scripts/servers-install test
	@scripts/run-tests -m "not long or smoke" $(or $(TESTS),$(SHORT_TESTS)) $(PYTEST_ARGS)

test-all: setup ## run all tests, including upgrades and faults; with Docker, also the containers
	@failed=0; \
	if docker version >/dev/null 2>&1 && docker compose version >/dev/null 2>&1; then $(MAKE) containers TESTS= || failed=1; \
	else echo "No Docker engine with Compose answers, so the compose files are not tested."; fi; \
	$(MAKE) test-host TESTS= || failed=1; \
	exit $$failed

test-host: setup ## run all tests except those of the containers
	@scripts/servers-install
	@failed=0; \
	servers=$$(scripts/current-servers) || failed=1; \
	SERVERS=$$servers EXAMPLES=more scripts/run-tests --ignore tests/containers $(TESTS) $(PYTEST_ARGS) || failed=1; \
	exit $$failed

containers: setup ## test the Compose files with Docker
	@tests/containers/images/provide
	@docker compose version
	@TEST_CLOCK_OFFSET_SECONDS=0 scripts/run-tests --numprocesses 0 $(or $(TESTS),tests/containers) $(PYTEST_ARGS)

kubernetes: setup ## try the manifests on a real Kubernetes node, as root; not part of test-all
	@tests/containers/images/provide
	@.venv/bin/python -m tests.kubernetes

mutants: setup ## run mutation tests on the risky modules; MUTANTS_ARGS="--far"
	@scripts/servers-install
	@.venv/bin/python scripts/mutants $(MUTANTS_ARGS)

chaos: setup ## inject faults at random times; CHAOS_ARGS="--seed 1 --only NAME"
	@scripts/servers-install
	@EXAMPLES=all .venv/bin/pytest --quiet -m tried
	@GENERATED_CASES=10000 .venv/bin/pytest --quiet tests/contract/test_generated.py
	@.venv/bin/python -m tests.chaos $(CHAOS_ARGS)

# The steps of check, slowest first, so that the short ones fill the gaps. Each also runs alone: make check-types.
CHECKS = check-web check-types check-generated check-release check-imports check-web-unit check-swedish check-documents \
	check-migrations check-services check-format check-lint
.PHONY: $(CHECKS) node-packages
# One step per processor. GNU make before 4.0 would mix the steps' output, so it runs them one after another.
IN_PARALLEL = $(if $(filter output-sync,$(.FEATURES)),--output-sync=target --jobs=$(shell getconf _NPROCESSORS_ONLN))

# Every step runs even if another fails, so that one call shows everything that is wrong.
check: setup ## check code, web pages, documents and published names; check-types, check-web, ... run one step
	@$(MAKE) --keep-going $(IN_PARALLEL) $(CHECKS)

$(CHECKS): setup

check-format:
	.venv/bin/ruff format --check --quiet --output-format concise . || { echo "Mended by: make format"; exit 1; }

check-lint:
	.venv/bin/ruff check --quiet --output-format concise .

check-types:
	.venv/bin/mypy

check-imports:
	.venv/bin/lint-imports --no-cache --no-logo

check-web check-swedish check-services check-documents check-migrations:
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

format: setup ## format the code and apply lint fixes
	@.venv/bin/ruff check --quiet --fix . || true
	@.venv/bin/ruff format --quiet .
	@.venv/bin/python scripts/check-web --format

bench: setup ## run the benchmarks and update docs/performance.md; 15 to 25 minutes
	@scripts/servers-install
	@NODE_EXTRA_CA_CERTS=$${NODE_EXTRA_CA_CERTS:-/etc/ssl/certs/ca-certificates.crt} .venv/bin/python -m bench

docs: setup ## build the documentation site in build/site
	@scripts/servers-install
	@NO_MKDOCS_2_WARNING=1 .venv/bin/mkdocs build --quiet
	@echo "build/site/index.html"

pictures: setup ## take and compress the documentation's screenshots, while make run is running
	@.venv/bin/python -m tests.web.pictures

release-backup: setup ## store a backup of a new release, which the tests of later versions restore
	@.venv/bin/pytest --quiet tests/samtal/backup/store_backup.py

audit: setup ## look for known advisories in the locked dependencies; needs the internet
	@scripts/audit

lock: ## upgrade the locked dependencies
	@scripts/lock --upgrade

clean: ## remove .venv, var and caches
	@rm -rf .venv var build .mypy_cache .pytest_cache .ruff_cache .hypothesis .import_linter_cache *.egg-info
	@find . -name __pycache__ -type d -prune -exec rm -rf {} +
