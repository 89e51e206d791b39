"""Every kind of object, through the backup scripts on single servers."""
