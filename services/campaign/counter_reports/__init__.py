"""Reports for the counters that a party declares in its programme, such as leaflets."""
