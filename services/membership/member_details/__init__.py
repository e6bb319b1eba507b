"""What is stored about a member: the fields, their encryption, and the log of who read them."""
