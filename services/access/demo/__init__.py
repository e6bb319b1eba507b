"""What only the demo offers: signing in by choosing a role, a token, and a fixed status."""
