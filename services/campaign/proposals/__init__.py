"""Policy proposals and opinions from units and members, and the answers to them."""
