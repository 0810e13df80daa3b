"""MkDocs hooks that let the pages in docs/ stay as GitHub shows them."""

import pathlib
import re
from typing import Any

ROOT = pathlib.Path(__file__).resolve().parents[2]
DOCS = ROOT / "docs"
LINK = re.compile(r"\[([^\]]*)\]\(([^)#:\s]+)(#[^)\s]*)?\)")


def on_config(config: Any) -> None:
    config.nav = [{"Contents": "README.md"}, *sidebar()]
    config.mdx_configs["toc"] = {"permalink": True, "slugify": github_anchor}


def on_page_markdown(markdown: str, page: Any, config: Any, **_: Any) -> str:
    """Points links to folders, and to files outside the manual, at the repository."""
    sources = f"{config.repo_url}/blob/HEAD" if config.repo_url else ROOT.as_uri()

    def rewrite(link: re.Match[str]) -> str:
        target = ((DOCS / page.file.src_uri).parent / link[2]).resolve()
        if not target.exists() or (target.is_file() and target.is_relative_to(DOCS)):
            return link[0]
        return f"[{link[1]}]({sources}/{target.relative_to(ROOT)}{link[3] or ''})"

    return LINK.sub(rewrite, markdown)


def sidebar() -> list[dict[str, list[str]]]:
    """Lists the pages under the headings of docs/README.md, so that there is only one table of contents."""
    sections = []
    for section in (DOCS / "README.md").read_text().split("\n## ")[1:]:
        pages = [link[2] for link in LINK.finditer(section) if link[2].endswith(".md") and ".." not in link[2]]
        sections.append({section.partition("\n")[0]: list(dict.fromkeys(pages))})
    return sections


def github_anchor(heading: str, _separator: str) -> str:
    return re.sub(r"[^\w -]", "", heading.strip().lower()).replace(" ", "-")
