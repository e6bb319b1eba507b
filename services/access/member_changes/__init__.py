"""Follows the register: posts that begin or end, and members who leave."""
