"""What mail asks about activities."""
