"""The programmes that come with Samtal. Each folder is one."""
