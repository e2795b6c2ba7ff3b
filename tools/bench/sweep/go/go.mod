module sweep

go 1.25

require quorate v0.0.0

replace quorate => ../../../../kits/go
