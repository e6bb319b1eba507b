"""What mail asks about the main goals of a unit."""
