"""Part of the renderer."""
