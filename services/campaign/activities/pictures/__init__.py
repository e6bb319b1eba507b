"""The picture of a public activity, which all dates of a series share."""
