"""The sign-in codes and invitations to posts that access hands over."""
