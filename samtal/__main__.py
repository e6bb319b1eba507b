"""Entry point for `python -m samtal`."""

from samtal.main import main

main()
