"""Automatic mail: welcomes, confirmations, reminders, sign-in codes and security notices."""
