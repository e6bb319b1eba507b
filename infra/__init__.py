"""What all services build on. CONTRIBUTING.md lists the party rules that live here."""
