"""What the mail service asks about activities and their participants."""
