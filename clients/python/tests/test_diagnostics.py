"""The advice for calls that the restricted sandbox makes fail."""

import pytest

from millrace._diagnostics import sandbox_advice


@pytest.mark.parametrize(
    ("failure", "advice"),
    [
        ('File "/lib/socket.py", line 232\nPermissionError: [Errno 1] Operation not permitted', "sockets"),
        ('File "/lib/multiprocessing/managers.py", line 566\nEOFError', "sockets"),
        ("OSError: [Errno 18] Invalid cross-device link: 'a' -> 'b/a'", "shutil.move"),
    ],
)
def test_a_failure_that_the_sandbox_causes_is_explained(failure: str, advice: str) -> None:
    (note,) = sandbox_advice(failure)
    assert advice in note


def test_other_failures_get_no_advice() -> None:
    assert sandbox_advice('File "/lib/pickle.py", line 1\nEOFError') == []
