"""Members' fees: who has paid, and recording a payment."""
