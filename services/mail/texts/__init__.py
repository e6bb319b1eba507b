"""The texts of messages: templates, and the values that fill them."""
