"""What a member does on their own pages: details, tasks and leaving."""
