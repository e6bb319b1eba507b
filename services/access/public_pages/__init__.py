"""The pages that anybody can open: a branch, an open meeting, a petition and joining."""
