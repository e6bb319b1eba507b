"""The party's shared vocabulary of interests and competences."""
