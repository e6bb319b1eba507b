"""The texts of messages, which the party can replace."""
