"""A MkDocs hook that bundles Mermaid with the site."""

from pathlib import Path
from typing import Any

from mkdocs.structure.files import File, Files

MERMAID = Path(__file__).parent / "node/node_modules/@mermaid-js/tiny/dist/mermaid.tiny.js"


def on_files(files: Files, config: Any) -> Files:
    """Add the Mermaid script at the path that `extra_javascript` refers to."""
    files.append(File.generated(config, "mermaid.js", abs_src_path=str(MERMAID)))
    return files
