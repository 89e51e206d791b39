dependencies: [count, count]
