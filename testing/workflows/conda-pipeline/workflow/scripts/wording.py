def quantity(number: int, unit: str) -> str:
    return f"{number} {unit}\n"
