"""The stages of scripts/test, and what runs them."""
