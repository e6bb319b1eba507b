"""Entry point for `python -m samtal`.

Lets a process start Samtal with its own interpreter.
"""

from samtal.main import main

main()
