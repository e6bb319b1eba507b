"""People on their way in: prospects, and the public forms for interest and for joining."""
