"""Calendar feeds of units, which calendar apps can subscribe to."""
