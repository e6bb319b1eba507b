"""MkDocs hooks that list the decision records and bundle Mermaid with the site."""

from pathlib import Path
from typing import Any

from mkdocs.structure.files import File, Files

MERMAID = Path(__file__).parent / "node/node_modules/@mermaid-js/tiny/dist/mermaid.tiny.js"


def on_config(config: Any) -> Any:
    """Add each decision record to the navigation, since MkDocs cannot list a folder."""
    found = sorted(Path(config.docs_dir, "decisions").glob("*.md"))
    decisions = [f"decisions/{path.name}" for path in found]
    config.nav[-1]["Contributors"].append({"Decisions": decisions})
    return config


def on_files(files: Files, config: Any) -> Files:
    """Add the Mermaid script at the path that `extra_javascript` refers to."""
    files.append(File.generated(config, "mermaid.js", abs_src_path=str(MERMAID)))
    return files
