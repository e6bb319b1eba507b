"""The workplaces that the party visits."""
