"""The formats of phone numbers, postcodes and national identity numbers in the party's country."""
