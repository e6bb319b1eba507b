"""What campaign knows of members: their units, and who left, was erased or was merged."""
