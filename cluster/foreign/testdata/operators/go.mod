module example.com/operators

go 1.27
