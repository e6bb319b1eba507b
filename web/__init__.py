"""The web application's files. This is a package only so that the wheel ships them."""
