"""The welcome officer's lists of people to call: prospects, new members and lapsing fees."""
