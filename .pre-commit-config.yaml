# Lints and formats the staged Python files. To enable it, run `make setup` and `pre-commit install`.
# The hooks call the ruff in .venv, so they always agree with `make check`.
repos:
  - repo: local
    hooks:
      - id: ruff-check
        name: ruff check
        entry: .venv/bin/ruff check --fix --force-exclude
        language: system
        files: \.pyi?$
      - id: ruff-format
        name: ruff format
        entry: .venv/bin/ruff format --force-exclude
        language: system
        files: \.pyi?$
