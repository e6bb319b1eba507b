"""Election districts from Valmyndigheten, imported as areas."""
