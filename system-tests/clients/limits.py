"""How long the sessions wait for a condition."""

HANG_S = 240  # only a hang reaches it, even on a busy machine

# For each client of kafka-python, which otherwise gives up unless it learns the broker's version within two seconds.
PATIENT = {"api_version_auto_timeout_ms": HANG_S * 1000}
