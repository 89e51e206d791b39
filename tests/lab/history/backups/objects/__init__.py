"""Every kind of object, through the scripts of stdlib/operate/backup/ on single servers."""
