"""Telephone numbers, postcodes and personal numbers, as the programme's country writes them."""
