"""Party rules that services share: units, posts, departures, merges, commitments and topics."""
