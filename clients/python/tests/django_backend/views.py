"""A small site for the tests."""

import uuid

from django.http import HttpResponse
from django.urls import path
from django.views.decorators.cache import cache_page


@cache_page(60)
def page(request, size):
    """Each rendering has another content."""
    return HttpResponse(uuid.uuid4().hex.ljust(size))


def note(request):
    """Keeps a note of the posted size in the session, and answers with the size of the session's note."""
    if request.method == "POST":
        request.session["note"] = "x" * int(request.POST["size"])
    return HttpResponse(str(len(request.session.get("note", ""))))


urlpatterns = [path("page/<int:size>", page), path("note", note)]
