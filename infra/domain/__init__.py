"""The party's concepts that several services store or apply, such as units and roles."""
