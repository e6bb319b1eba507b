"""Activities, such as meetings, with their series, sign-ups and attendance."""
